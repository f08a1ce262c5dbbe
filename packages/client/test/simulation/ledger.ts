/** What was written, what each user had seen by then, and the excuses for a word's absence. README.md lists them. */
import * as Y from "yjs";
import { writtenIncarnation } from "@yarrow/protocol/incarnation";
import { PROMPT_ANSWER_MS } from "../../src/wire/collection-limits.ts";
import { now } from "./time.ts";
import { wordsIn, wordsInBase64, wordsOf } from "./words.ts";

const isSameRecord = (one, other) =>
  one.name === other.name && writtenIncarnation(one.incarnation) === writtenIncarnation(other.incarnation);

/** Whether a blind change may replace a value that arrives now without listing it. */
const mayAwaitRecord = ({ promise, patch, isOnline, endedAt }) =>
  isOnline && (promise === "none" || (patch && now() <= endedAt + PROMPT_ANSWER_MS));

export class Ledger {
  /** The patches and deletions of the tabs and the office, oldest first. */
  readonly changes = [];
  readonly erasures = [];
  readonly renames = [];
  readonly restoreTimes = [];
  /** The words that sessions have sent to a site, each with its time. */
  readonly sessionWrites = [];
  /** The photos that were added before their patch. */
  readonly picked = [];
  /** The writes that peers have answered, each with its tab and outcome. */
  readonly writes = [];
  /** By name and word, the incarnation in which a peer has last sent it to a device. */
  readonly served = new Map<string, number>();
  readonly #byWord = new Map();
  /** The words that a rule has accepted from a session. */
  readonly savedInSessions = new Set<string>();
  readonly #excused = new Set<string>();
  /** The words that have reached a peer, with the incarnation that their name had there. */
  readonly #arrivals = [];
  /** By device and name, the latest incarnation that it has received. */
  readonly #heard = new Map<string, number>();
  readonly #known = new Map<string, Set<string>>();

  /**
   * A change without `patch` is a deletion, and one without `tab` is the office's. `shown` has the words that its user saw
   * in the record. A change `isBlind` if its list did not show the record. It is meant for whatever the device can get.
   */
  add({ tab, name, patch, shown, isBlind = false, isOnline = true, isTyped = false }) {
    const seen = new Set(isBlind ? [...shown, ...this.known(tab.device, name)] : shown);
    const unsaved = tab ? this.#unsaved(tab.device, name) : [];
    // A deletion ends the device's earlier patches, which are unsaved for it until a peer has answered.
    const unconfirmed = tab
      ? this.#of(tab.device, name).flatMap((one) => (one.heardAt || one.isTyped ? [] : one.words))
      : [];
    if (!patch) for (const word of [...unsaved, ...unconfirmed]) seen.add(word);
    const words = wordsIn(patch).filter((word) => !this.#byWord.has(word));
    const change = {
      tab,
      name,
      patch,
      shown,
      seen,
      isBlind,
      isOnline,
      isTyped,
      at: now(),
      appliedTo: [...unsaved],
      words,
      promise: "none",
      isSent: false,
    };
    // Calls count in the order in which they are stored, so a patch can precede the deletion of a tab that is starting.
    for (const other of tab && !isTyped ? this.#of(tab.device, name) : [])
      if (!other.patch && other.tab !== tab && other.awaitsStore?.()) for (const word of words) other.seen.add(word);
    this.changes.push(change);
    for (const word of change.words) {
      this.#byWord.set(word, change);
      if (tab) this.known(tab.device, name).add(word);
    }
    return change;
  }

  changeOf(word) {
    return this.#byWord.get(word);
  }

  /** The words that a device has written or received under a name, and may still have. */
  known(device, name): Set<string> {
    const key = `${device.user} ${name}`;
    if (!this.#known.has(key)) this.#known.set(key, new Set());
    return this.#known.get(key)!;
  }

  sent(tab, { name, update, delete: isDeletion }): void {
    for (const change of wordsInBase64(update).map((word) => this.changeOf(word))) {
      change.isSent = true;
      change.sentAt ??= now();
    }
    const deletion = isDeletion && this.#of(tab.device, name).find(({ patch, isSent }) => !patch && !isSent);
    if (deletion) deletion.isSent = true;
  }

  /** The rule has seen a document, which a session may have brought. */
  ruled(document, isRefused): void {
    for (const word of isRefused ? [] : wordsIn(document))
      if (this.changeOf(word).isInSession) this.savedInSessions.add(word);
  }

  arrived(words, name, incarnation, isRename = false): void {
    this.#arrivals.push({ words, name, incarnation, isRename });
  }

  arrivedInSession(word, incarnation): void {
    const { name } = this.changeOf(word);
    this.arrived([word], name, incarnation);
    this.sessionWrites.push({ word, at: now() });
  }

  judged(tab, { name, incarnation, base, update, delete: isDeletion }, outcome): void {
    const structs = update ? Y.decodeUpdate(Buffer.from(update, "base64")).structs : [];
    const passedOn = update || isDeletion ? [] : wordsInBase64(base);
    const content = { structs, passedOn, words: wordsInBase64(update), base: wordsInBase64(base) };
    this.writes.push({ tab, name, incarnation, outcome, isDeletion, at: now(), ...content });
    // A deletion that a peer refuses is not tried again. Its base identifies it if an earlier one was never sent.
    const wasSent = ({ isSent, shown }) => isSent || shown.some((word) => content.base.includes(word));
    if (isDeletion && ["denied", "invalid"].includes(outcome))
      for (const change of this.#of(tab.device, name)) if (!change.patch && wasSent(change)) change.mayBeUndone = true;
    // The request that fetches a record for a waiting deletion needs the right to write too.
    if (!isDeletion && !update && !passedOn.length && outcome === "denied")
      for (const change of this.#of(tab.device, name)) if (!change.patch && !change.isSent) change.mayBeUndone = true;
  }

  /** Whether the device has deleted the name and then patched it, and no peer has saved anything of it since. */
  isBehindDeletion(device, name): boolean {
    const changes = this.#of(device, name).filter(({ isTyped, promise }) => !isTyped && promise !== "rejected");
    const at = changes.findLastIndex(({ patch }) => !patch);
    const later = changes.slice(at + 1);
    const isOfDevice = (write) => write.tab.device === device && write.name === name && write.at >= changes[at].at;
    const isSaved = ({ outcome, isDeletion, words }) => outcome === "saved" && (isDeletion || words.length > 0);
    return at >= 0 && later.length > 0 && !this.writes.filter(isOfDevice).some(isSaved);
  }

  /** The words that the device has tried to give back under this name, and that the rule has refused. */
  refusedReturns(device, name): string[] {
    const own = this.writes.filter((write) => write.tab.device === device && write.name === name);
    return own.flatMap(({ outcome, passedOn }) => (outcome === "invalid" ? passedOn : []));
  }

  /** A session's messages do not name their document, so the word counts wherever it has been. */
  receivedInSession(tab, word): void {
    const names = this.#arrivals.flatMap(({ words, name }) => (words.includes(word) ? name : []));
    for (const name of new Set(names)) this.#learned(tab.device, name, [word]);
  }

  received({ device }, name, incarnation, words): void {
    const key = `${device.user} ${name}`;
    this.#heard.set(key, Math.max(incarnation, this.#heard.get(key) ?? 0));
    for (const word of words) this.served.set(`${name} ${word}`, incarnation);
    this.#learned(device, name, words);
  }

  /** The name has no record at the peers, whose latest incarnation of it is given. A restore may have removed a later one. */
  ended(device, name, incarnation): void {
    const known = this.known(device, name);
    for (const word of known) {
      if (this.#isDraft(word, incarnation)) continue;
      if ((this.served.get(`${name} ${word}`) ?? 0) <= incarnation) known.delete(word);
    }
  }

  /**
   * Notes typing in a document that has no saved content, while the name has no record. It belongs to no record that has
   * ended so far. `incarnation` is the name's latest.
   */
  noteDraft(change, incarnation): void {
    const isUnsaved = (word) => this.changeOf(word).tab && !this.#saved().has(word);
    if (incarnation % 2 === 0 && change.shown.every(isUnsaved)) change.draftAfter = incarnation;
  }

  /** Whether the device knows of an end of this name that comes after `incarnation`. */
  knowsLaterEnd(device, name, incarnation): boolean {
    return (this.#heard.get(`${device.user} ${name}`) ?? 0) > writtenIncarnation(incarnation);
  }

  /** `left` has the words that a peer still has, and `incarnationOf` gives the latest incarnation of a name. */
  restored(left, incarnationOf): void {
    this.restoreTimes.push(now());
    const ofOffice = this.changes.flatMap(({ tab, words }) => (tab ? [] : words));
    // No rule sees text in a removed section, so its arrival is all that tells that a peer has saved it.
    const hidden = this.#arrivals.flatMap(({ words }) => words).filter((word) => this.changeOf(word)?.isHidden);
    for (const word of [...this.#saved(), ...ofOffice, ...hidden]) if (!left.has(word)) this.#excused.add(word);
    for (const one of [...this.changes, ...this.picked]) one.mayBeUndone = true;
    for (const erasure of this.erasures) erasure.isLost ||= incarnationOf(erasure.name) < erasure.incarnation;
  }

  /** A discard or a logout gives up only what no peer has saved. A discard keeps what was typed in a document. */
  giveUp(device, name?: string): void {
    for (const change of this.#of(device, name)) change.mayBeUndone = true;
    for (const word of [...this.#unsaved(device, name), ...this.#orphaned(device, name)])
      if (!name || !this.changeOf(word).isTyped) this.#excused.add(word);
  }

  /** The marks of the tab's patches that a discard must end, because they have not left it or break the rule. */
  discardable(tab, name): string[] {
    const unsaved = this.#unsaved(tab.device, name);
    const patches = this.#of(tab.device, name).filter((one) => one.tab === tab && one.patch?.marks && !one.isTyped);
    const isCertain = (change) => !change.isSent || (change === patches.at(-1) && change.isMistyped);
    return patches.filter(isCertain).flatMap(({ patch }) => wordsIn(patch.marks).filter((word) => unsaved.has(word)));
  }

  /**
   * `before` and `after` are the contents of the erasing peer, and `incarnation` is that of the name afterwards. `known` has
   * that peer's incarnation of each name.
   */
  erased(name, incarnation, before, after, known): void {
    const spared = new Set(wordsOf(after.filter((entry) => entry.name !== name)));
    const earlier = this.changes.filter((change) => change.name === name).flatMap(({ words }) => words);
    const words = new Set(wordsOf(before, name)).difference(spared);
    const removed = new Set(wordsOf(before)).difference(spared);
    this.erasures.push({ name, incarnation, words, spared, known, earlier: [...earlier, ...removed] });
  }

  isAcknowledged({ promise, tab }): boolean {
    return promise === "stored" || (promise === "memory" && tab.isRunning);
  }

  /** The acknowledged words for whose absence there is no excuse. */
  owed(): string[] {
    const erased = this.discardedByErasures();
    const words = this.changes.filter((change) => this.isAcknowledged(change)).flatMap((change) => change.words);
    return words.filter((word) => !this.#excused.has(word) && !erased.has(word) && !this.#isRemoved(word));
  }

  /** Words, and the ids of photos. */
  discardedByErasures(): Set<string> {
    return new Set(this.erasures.flatMap((erasure) => [...this.#discardedBy(erasure)]));
  }

  #learned(device, name, words): void {
    const waiting = this.#waiting(device, name);
    for (const word of words) {
      this.known(device, name).add(word);
      const source = this.changeOf(word);
      if (source.tab?.device === device) source.heardAt ??= now();
      for (const change of waiting) {
        const isLater = this.changes.indexOf(source) > this.changes.indexOf(change);
        // The store may put the calls that two tabs make at the same instant in either order.
        const isSimultaneous = source.tab !== change.tab && source.at === change.at;
        // Any tab may send the call, and another tab's typing reaches it through a peer, like another user's.
        const mayBeForeign = source.isTyped && device.slots.some((tab) => tab !== source.tab);
        if (isLater && !isSimultaneous && !mayBeForeign && source.tab?.device === device) continue;
        if (!mayAwaitRecord(change)) continue;
        change.seen.add(word);
        change.appliedTo.push(word);
      }
    }
  }

  #waiting(device, name) {
    return this.#of(device, name).filter(({ isBlind, isSent }) => isBlind && !isSent);
  }

  #unsaved(device, name): Set<string> {
    return new Set(this.#of(device, name).flatMap(({ words }) => words)).difference(this.#saved());
  }

  /** A peer answers `saved` to a write that it drops because of an erasure. The outbox then keeps the patched fields. */
  #orphaned(device, name): string[] {
    const isErased = (write) =>
      this.erasures.some((one) => !one.isLost && one.name === write.name && one.incarnation > write.incarnation);
    const saved = this.writes.filter(({ outcome }) => outcome === "saved");
    const words = this.#of(device, name).flatMap((change) => change.words);
    return words.filter((word) => {
      const last = saved.findLast((write) => write.words.includes(word));
      return last && isErased(last);
    });
  }

  #saved(): Set<string> {
    return new Set(this.writes.flatMap(({ outcome, words }) => (outcome === "saved" ? words : []))).union(
      this.savedInSessions,
    );
  }

  /** Whether the word still waits for its first record. No record of its name has begun or ended since it was typed. */
  #isDraft(word, incarnation): boolean {
    return this.changeOf(word).draftAfter === incarnation && !this.#saved().has(word) && !this.#isRemoved(word);
  }

  #isRemoved(word): boolean {
    const written = this.changeOf(word).patch;
    const field = Object.keys(written).find((key) => written[key] === word);
    const removes = ({ patch, promise }) => promise !== "rejected" && (!patch || field in patch);
    return this.changes.some((change) => change.seen.has(word) && removes(change));
  }

  /** A later change under the name counts only if it was made on the erased record, or at a peer that still had it. */
  #discardedBy(erasure): Set<string> {
    const { name, incarnation, spared, earlier } = erasure;
    const unaware = this.#arrivals.filter((arrival) => arrival.name === name && arrival.incarnation < incarnation);
    const discarded = new Set([...earlier, ...unaware.flatMap(({ words }) => words)]).difference(spared);
    // The erasure follows a concurrent rename, also into another record that was given the same name.
    const places = this.#arrivals.filter(
      (one) => one.isRename && one.name !== name && one.words.some((word) => discarded.has(word)),
    );
    for (const arrival of this.#arrivals)
      if (places.some((place) => isSameRecord(place, arrival))) for (const word of arrival.words) discarded.add(word);
    for (const word of this.#renamedInto(erasure)) discarded.add(word);
    for (const { shown, appliedTo, words } of this.changes)
      if ([...shown, ...appliedTo].some((word) => discarded.has(word))) for (const word of words) discarded.add(word);
    return discarded;
  }

  /**
   * A rename writes its target, so a concurrent erasure of that name discards the record, although the erasing peer still
   * had it under the old name. A record that was also given another name survives there.
   */
  #renamedInto({ name, incarnation, known }): string[] {
    const isConcurrent = (one) => one.incarnation < incarnation && known.get(one.name) <= one.source;
    const isForked = (one) =>
      this.renames.some((other) => other.name === one.name && other.source === one.source && other.target !== name);
    const renames = this.renames.filter((one) => one.target === name && isConcurrent(one) && !isForked(one));
    return renames.flatMap(({ words }) => words);
  }

  #of(device, name) {
    return this.changes.filter((change) => change.tab?.device === device && (!name || change.name === name));
  }
}
