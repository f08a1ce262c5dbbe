/** Combines the activity and the limits of one or more replicas into the answer of `GET /top`. */
import { ACTIVITY_WINDOW_MS } from "../../base/monitoring/activity.ts";
import type { Activity, Counts, Dimension } from "../../base/monitoring/activity.ts";
import type { LimitUsage } from "./gauge.ts";
import type { LimitWatch } from "./limit-watch.ts";

export interface Usage {
  readonly activity: Activity;
  readonly limits: LimitWatch;
}

interface Load extends Readonly<Omit<Counts, "cost">> {
  /** The share of the estimated work in its list. */
  readonly share: number;
}

export interface TopReport {
  readonly windowMs: number;
  readonly documents: readonly (Load & { readonly name: string })[];
  readonly users: readonly (Omit<Load, "commits"> & {
    readonly user: string | null;
    readonly address: string | null;
  })[];
  readonly limits: readonly LimitUsage[];
}

/** Each list has at most `rowsMax` entries, the highest share first. */
export async function reportTop(replicas: readonly Usage[], rowsMax: number): Promise<TopReport> {
  const limits = (await Promise.all(replicas.map((replica) => replica.limits.closest()))).flat();
  const [documents, users, addresses] = [
    sum(replicas, "documents"),
    sum(replicas, "users"),
    sum(replicas, "addresses"),
  ];
  const highest = <Row extends { readonly share: number }>(rows: readonly Row[]): Row[] =>
    rows.toSorted((a, b) => b.share - a.share).slice(0, rowsMax);
  const ofCaller = ({ cost, opens, messages, receivedBytes, sentBytes }: Counts) => ({
    share: cost / (users.cost + addresses.cost),
    opens,
    messages,
    receivedBytes,
    sentBytes,
  });
  return {
    windowMs: ACTIVITY_WINDOW_MS,
    documents: highest(
      documents.rows.map(([name, { cost, ...counts }]) => ({ name, share: cost / documents.cost, ...counts })),
    ),
    users: highest([
      ...users.rows.map(([user, counts]) => ({ user, address: null, ...ofCaller(counts) })),
      ...addresses.rows.map(([address, counts]) => ({ user: null, address: address || null, ...ofCaller(counts) })),
    ]),
    limits: highest(limits),
  };
}

function sum(replicas: readonly Usage[], dimension: Dimension): { rows: [string, Counts][]; cost: number } {
  const sums = new Map<string, Counts>();
  const cost = replicas.reduce((total, { activity }) => total + activity.addTo(sums, dimension), 0);
  return { rows: [...sums], cost };
}
