/** Operations that write content under reused client ids, or move text that a user is typing in. */
const TEXT = { format: "text", root: "text" };
const MARKDOWN = { format: "markdown" };
/** Enough for the peer to start reusing its client ids. */
const WRITES = 3;

/** If a clock were used twice, a word would be lost or the peers would disagree. */
export function writeOften({ name, user, group, ledger }) {
  const words = Array.from({ length: WRITES }, () => ledger.newWord(user, group));
  return async (peer) => {
    for (const word of words) {
      const { content, fingerprint } = await peer.read(name, TEXT);
      try {
        await peer.write(name, `${content}${word} `, { ...TEXT, expects: fingerprint, principal: user });
        ledger.acknowledge(word);
      } catch (error) {
        if (error.code !== "YARROW_DOCUMENT_CHANGED") throw error;
      }
    }
  };
}

/** It uses a document of its own, which must end up in one of two states. */
export async function moveTyping({ peer, name, random, ledger }) {
  const own = `${name}/rich-${ledger.richText.size}`;
  const [typed, moved] = [
    "One is here. Two is over there.\n\nThree.\n",
    "Three.\n\nOne is here.\n\n- Two is over there.\n",
  ];
  const outcomes = { typed, moved, isMoved: false };
  ledger.richText.set(own, undefined);
  await peer.write(own, typed.replace("over ", ""), MARKDOWN);
  const base = random.chance(0.5)
    ? (await peer.read(own, MARKDOWN)).base
    : (await peer.saveVersion(own, { label: "base" })).id;
  await using handle = await peer.open(own);
  handle.doc.getXmlFragment("default").get(0).get(0).insert(typed.indexOf("over"), "over ");
  await handle.saved();
  ledger.richText.set(own, outcomes);
  return async (at) => {
    await at.write(own, moved.replace("over ", ""), { ...MARKDOWN, base });
    outcomes.isMoved = true;
  };
}

export async function wrongRichText(sites, ledger) {
  const violations = [];
  for (const [name, outcomes] of ledger.richText) {
    for (const { peer, label } of outcomes === undefined ? [] : sites.all) {
      const { content } = await peer.read(name, MARKDOWN);
      const isRight = content === outcomes.moved || (content === outcomes.typed && !outcomes.isMoved);
      if (!isRight) violations.push(`rich text: ${name} is ${JSON.stringify(content)} at ${label}`);
    }
  }
  return violations;
}
