/**
 * What a delivery costs, by whose code runs. No workload measures this: the figures are read from a profiler, and the text says how, so that
 * they can be read again.
 */
import { formatMarkdown } from "../table.ts";

const HEAD = ["µs a delivery", "fan-out: Yarrow", "fan-out: ceiling", "two nodes: Yarrow", "two nodes: ceiling"];

const ROWS = [
  ["kernel: sockets", "6.1", "6.3", "98", "82"],
  ["kernel: files, and their sync", "1.4", "1.3", "279", "251"],
  ["kernel: all else", "0.1", "0.4", "59", "31"],
  ["Node and `ws`", "2.4", "2.3", "314", "219"],
  ["SQLite", "0.3", "0.3", "98", "81"],
  ["V8: compiler and garbage", "0.7", "0.1", "85", "9"],
  ["the server's own code", "2.6", "0.6", "669", "104"],
  ["all", "13.7", "11.3", "1,603", "778"],
];

const SATURATED_HEAD = ["% of Yarrow's time", "100 readers", "100 writers"];

const SATURATED_ROWS = [
  ["reading sockets and frames", "3", "13"],
  ["checking updates, and taking them in", "4", "16"],
  ["the commit, and joining what is shown", "14", "21"],
  ["writing to sockets", "27", "2"],
  ["compaction, and the start of its thread", "9", "18"],
  ["V8's threads: compiler and garbage", "28", "15"],
  ["all else", "15", "15"],
];

export const COSTS = `### What a delivery costs, and where

Processor time of all threads, for one reader. Fan-out is 200 updates a second for 100 readers. Two nodes are 100 a second, written at one and
read by one reader at the other, so that each delivery bears the whole of an update, twice.

${formatMarkdown(HEAD, ROWS)}

What Yarrow takes above the ceiling is its own work on each update: it checks every byte, joins the update with what the document holds, and
writes the document's row and its leaf of the set tree beside the log. No function of it takes more than 6 % of the whole. The second node does
the same again, and syncs its own disk before it shows anything. A reader there waits for two syncs, one after the other; at Hocuspocus, for
none.

Sampled by \`perf record -e cpu-clock -F 1999 -g\` while both servers took turns of half a second, after 8,000 updates at least, on the two cores
of an AMD EPYC that had other work, with frames written through Node's streams (\`write-at-once.ts\` takes 5 % off fan-out). Node ran with \`--perf-basic-prof\`. A sample counts for the code that was running; built-in functions of V8
count for whoever called them.

With saturated writers a commit is shared by so many updates that the work on each decides, of which the ceiling has none. Sampled for five
seconds on an Intel Xeon, each part with what it calls:

${formatMarkdown(SATURATED_HEAD, SATURATED_ROWS)}

Yarrow checks, stores and counts every update by itself. To join a writer's updates first would spare part of that, but history, lag and metrics
would then count a burst as one. The readers are measured after two seconds of warm-up, while V8 still compiles.

On the EPYC, a document that a tab opens, writes a line into and leaves costs 1.3 ms. Of that V8 takes 22 % for compiling and collecting in threads of its
own, the kernel 20 %, and the code of Yarrow 10 %; the rest is Node, \`ws\` and V8's own functions, which open and close a socket and answer an
HTTP request for each visit. The first 3,000 visits cost 2.5 ms each, later ones 0.9: V8 compiles meanwhile. On the disk such a document takes
232 bytes: 71 for its row, 65 for its update, 35 in the set tree, and 61 for three indexes, by name, by key, and of the log (SQLite's
\`dbstat\`).`;
