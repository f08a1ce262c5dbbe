/**
 * Scenes that have every order of two tabs' steps. Each tab makes a call, its requests then reach the peer, and their
 * answers then reach the tab. No message passes between the tabs until the end, so only the store can order them.
 */
const PAUSE = { pauseMs: 300 };

/** What the peer and the store have before, by the words for it in a title. */
const STARTS = {
  "a saved record": ["officePatch"],
  "a new name": [],
  "a used name": ["recycle"],
};
const CALLS = [
  ["patch", "patch"],
  ["patch", "delete"],
  ["patch", "discard"],
  ["mistype", "correct"],
  ["mistype", "delete"],
];

export const ORDER_SCENES = {};
for (const [start, before] of Object.entries(STARTS)) {
  for (const calls of CALLS) {
    const [first, second] = calls.map(stepsOf);
    for (const order of interleave(first, second)) {
      const steps = order.map(([kind, { slot }]) => `${kind} ${slot}`).join(", ");
      ORDER_SCENES[`two tabs in turn, on ${start}: ${steps}`] = [
        ...before,
        ["open", { ...PAUSE, slot: 0 }],
        ["open", { slot: 1 }],
        ["holdMessages", { delayMs: order.length * PAUSE.pauseMs, pauseMs: 0 }],
        ["holdTabs", { pauseMs: 0 }],
        ...order,
      ];
    }
  }
}

function stepsOf(call, slot) {
  return [call, "passRequests", "passAnswers"].map((kind) => [kind, { ...PAUSE, slot }]);
}

/** All ways to merge two lists that keep the order of each. */
function interleave(left, right) {
  if (left.length === 0 || right.length === 0) return [[...left, ...right]];
  return [
    ...interleave(left.slice(1), right).map((rest) => [left[0], ...rest]),
    ...interleave(left, right.slice(1)).map((rest) => [right[0], ...rest]),
  ];
}
