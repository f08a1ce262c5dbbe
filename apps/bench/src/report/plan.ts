/** The published results, with the commands that measure them. The sizes are chosen for about 135 minutes on two cores. */

export interface Measurement {
  /** Names the result's file. */
  readonly name: string;
  /** The arguments of `npm run bench`. */
  readonly command: string;
  /** Further arguments for a smoke test, which override the sizes. */
  readonly small: string;
  /** The programs that must be on the PATH. */
  readonly needs?: readonly string[];
  /** The workload is stopped after this time. */
  readonly minutesMax: number;
  /**
   * A `background` workload only counts bytes, and so the next one starts at once if that one `tolerates` its mostly
   * idle servers. Any other workload has the machine to itself.
   */
  readonly sharing?: "background" | "tolerates";
}

/** The results behind the table of goals. The three warm-ups have at least 9,000 keystrokes each. */
export const GOAL_PLAN = [
  {
    name: "day-cluster",
    command: "compare --only day-cluster --tabs 300,900,3000 --warm-up 60,30,10 --runs 3 --seconds 5",
    small: "--tabs 30,60,90 --warm-up 1 --seconds 1",
    needs: ["redis-server"],
    minutesMax: 18,
  },
  {
    name: "backend",
    command: "backend --large 10000",
    small: "--records 100 --large 500 --runs 1",
    needs: ["couchdb"],
    minutesMax: 20,
  },
  { name: "start", command: "start --rounds 3", small: "--rounds 1", minutesMax: 3 },
  { name: "spaces", command: "spaces --seconds 4", small: "--spaces 8 --seconds 0.3", minutesMax: 4 },
  { name: "conflicts", command: "conflicts", small: "--conflicts 100", minutesMax: 6 },
] as const satisfies readonly Measurement[];

const SMALL_SERVICE = "--spaces 2,4 --tabs 30 --seconds 1 --warm-up 1";

/** In the order in which they run. */
export const PLAN = [
  ...GOAL_PLAN,
  { name: "records", command: "records", small: "--records 200", needs: ["couchdb"], minutesMax: 4 },
  {
    name: "traffic",
    command: "links --only traffic",
    small: "--small",
    needs: ["couchdb", "curl", "ip", "nft", "nsenter"],
    // It repeats each measurement that has a handshake, up to four times.
    minutesMax: 18,
    sharing: "background",
  },
  {
    name: "lines",
    command: "links --only lines",
    small: "--small",
    needs: ["couchdb", "curl"],
    minutesMax: 7,
    sharing: "tolerates",
  },
  { name: "office", command: "links --only office", small: "--small --sites 3", minutesMax: 5, sharing: "tolerates" },
  {
    name: "find",
    command: "find --written 2000 --pages 60",
    small: "--records 1000 --written 100 --pages 5",
    needs: ["couchdb"],
    minutesMax: 14,
    sharing: "tolerates",
  },
  {
    name: "day",
    command: "compare --only day --tabs 1500,4500 --runs 3 --seconds 9 --give-up 1000",
    small: "--tabs 30,90 --seconds 1",
    minutesMax: 10,
  },
  { name: "features", command: "features", small: "--typists 15 --warm-up 1 --seconds 2", minutesMax: 25 },
  {
    name: "devices",
    command: "devices",
    small: "--scale 0.01 --warm-up 0 --seconds 1",
    needs: ["openssl"],
    minutesMax: 10,
  },
  { name: "service", command: "service", small: SMALL_SERVICE, minutesMax: 9 },
  {
    name: "service-limited",
    command: "service --spaces 100 --tabs 300 --memory 512 --seconds 600 --warm-up 10",
    small: SMALL_SERVICE,
    minutesMax: 14,
  },
  { name: "growth", command: "growth --documents 100,100000", small: "--small", minutesMax: 3 },
  {
    name: "second-year",
    command: "second-year",
    small: "--rounds 1 --events 4 --samples 2",
    needs: ["cc"],
    minutesMax: 8,
  },
  { name: "site", command: "site", small: "--records 100,300", minutesMax: 35 },
  { name: "ingest", command: "compare --only ingest --seconds 5", small: "--seconds 2", minutesMax: 2 },
  { name: "crash", command: "compare --only crash-steady", small: "--small", minutesMax: 2 },
  {
    name: "slow-disk",
    command: "compare --only day-slow-disk --tabs 1500 --seconds 9",
    small: "--tabs 30 --seconds 1",
    needs: ["cc"],
    minutesMax: 2,
  },
  { name: "wear", command: "wear", small: "--seconds 1 --pause 0 --records 20", needs: ["cc"], minutesMax: 8 },
  { name: "whiteboard", command: "whiteboard", small: "--minutes 1", minutesMax: 3 },
  { name: "till", command: "till", small: "--movements 10,200 --sales 3", minutesMax: 2 },
  { name: "rules", command: "rules", small: "--writes 10", minutesMax: 3 },
  { name: "files", command: "files", small: "--mebibytes 1", minutesMax: 2 },
  { name: "repair", command: "repair --megabytes 250", small: "--megabytes 10", minutesMax: 4 },
  { name: "stream", command: "stream --seconds 4", small: "--seconds 0.5 --streams 2", minutesMax: 3 },
  { name: "crowd", command: "compare --only crowd", small: "--small", minutesMax: 3 },
  { name: "awkward", command: "awkward", small: "--scale 0.002 --documents manual", minutesMax: 30 },
] as const satisfies readonly Measurement[];

export type ResultName = (typeof PLAN)[number]["name"];
