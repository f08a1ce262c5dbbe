/** Which test files run when. CONTRIBUTING.md describes the tiers. */

/**
 * Files that start browsers, applications, benchmarks or many processes. A new one needs no entry if it is named
 * `*.e2e.test.ts`. The smoke tests of the three uses are not listed, so that every run has them: `peer.test.ts` for an
 * embedded peer, `demo.test.ts` for linked daemons, and `playground.test.ts` for editors in a browser.
 */
export const END_TO_END: readonly string[] = [
  "{packages,apps}/*/test/**/*.e2e.test.ts",
  "apps/{examples,notes}/test/*.test.ts",
  "apps/bench/test/{chaos,compare,failover,folders,gossip,move,move-space,spaces,stand-in,trace}.test.ts",
  "apps/peer/test/{append-wait,archive,asking,auth,backup,bridge,console,control,copy,guides,hand-over}.test.ts",
  "apps/peer/test/{identity-providers,idle-collection,manual-examples,metrics-address,own-database}.test.ts",
  "apps/peer/test/{paths-with-spaces,playground-tour,postgresql,release,release-0.*,rights,roles,serve,shared-key}.test.ts",
  "apps/peer/test/{signals,spaces,split,trusted-authorities,usage,v8-flags,webhook,whole-peer}.test.ts",
  "apps/peer/test/{application,members,missing-link,quarantine,query,transfer}.test.ts",
  "packages/core/test/client/{browser,editor-page}.test.ts",
  "packages/simulator/test/{checkers*,hours,planted,simulate-hour}.test.ts",
  "scripts/test/{ci,linters}.test.ts",
];

/** Files that run before the others. */
export const FIRST: readonly string[] = [
  // This uses every core. Running it alongside other tests would slow both down by half.
  "packages/simulator/test/hours.test.ts",
  // Queries have a timeout and a low CPU priority, so other tests would starve them.
  "packages/core/test/features/query/query.test.ts",
];

/** Files that run after the others. Each has one long test, which could not finish in time on a share of a core. */
export const LAST: readonly string[] = [
  "apps/examples/test/inspection.test.ts",
  "packages/core/test/features/collections/largest.test.ts",
];
