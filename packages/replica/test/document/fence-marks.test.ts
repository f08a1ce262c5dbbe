/** The marks that a deletion leaves in the fence. */
import { expect, it } from "vitest";
import { endingMarks, endingOf, readSeen, wasSeen } from "../../src/document/fences/fence-marks.ts";

const CLIENT = 2 ** 53 - 1;

it.each([1, 2 ** 20 - 1, 2 ** 20, 2 ** 20 + 1, 5 * 2 ** 20 + 7])(
  "[LIN3] a mark records the clock %i exactly",
  (clock) => {
    const fence = new Set(endingMarks(3, "deleted", new Map([[CLIENT, clock]])));
    const seen = (incarnation, client, other) => wasSeen(fence, incarnation, new Map([[client, other]]));
    expect([readSeen(fence, 3)(CLIENT), [...fence].every(Number.isSafeInteger)]).toEqual([clock, true]);
    expect([seen(3, CLIENT, clock - 1), seen(3, CLIENT, clock), seen(3, CLIENT, clock + 1)]).toEqual([
      true,
      true,
      false,
    ]);
    expect([seen(1, CLIENT, 1), seen(3, CLIENT - 2 ** 32, 1)]).toEqual([false, false]);
  },
);

it("[LIN3] marks of concurrent deletions and renames merge to the larger clock, and to a rename", () => {
  const fence = new Set([
    ...endingMarks(1, "deleted", new Map([[7, 9]])),
    ...endingMarks(1, "renamed", new Map([[7, 4]])),
  ]);
  expect([readSeen(fence, 1)(7), endingOf(fence, 1), endingOf(fence, 3)]).toEqual([9, "renamed", undefined]);
});

it("[LIN3] marks keep their stored format", () => {
  expect(endingMarks(1, "deleted", new Map([[7, 9]]))).toEqual([7787946625204224, 8573393955717128]);
});
