/** Files in the fault test. A file's content is its id, repeated, so a search of the disk finds its bytes. */
import { buffer } from "node:stream/consumers";
import { YarrowError } from "@yarrow/protocol";
import { PIECE_BYTES } from "../../src/companions/stored-file.ts";
import { TUS } from "../features/files/tus.ts";

export const addFile = (context) =>
  prepareFile(context, (peer, id, content) => peer.addFile(context.name, content, { id, principal: context.user }));

/** A retry continues the upload if it reaches the same peer. Some users give up after the first part. */
export function uploadFile(context) {
  const { name, user, random, application } = context;
  const givesUp = random.chance(0.2);
  let location;
  return prepareFile(context, async (peer, id, content) => {
    const common = { ...TUS, ...(await application.headersOf(user)) };
    const send = async (method, query, headers?, body?) => {
      const init = { method: "POST", body, headers: { ...common, ...headers, "x-http-method-override": method } };
      const response = await peer.fetch(new Request(`http://localhost/uploads/${name}${query}`, init));
      if (response.ok) return response.headers;
      // An upload that is not found has been erased with its document.
      const { error, code = response.status === 404 ? "YARROW_DOCUMENT_DELETED" : "" } = await response.json();
      throw new YarrowError(code, error);
    };
    let state = location && (await send("HEAD", location).catch(() => undefined));
    state ??= await send("POST", `?file=${id}`, { "upload-length": content.length });
    location = state.get("location") ?? location;
    for (let offset; (offset = Number(state.get("upload-offset"))) < content.length;) {
      if (givesUp && offset > 0) return false;
      const part = content.subarray(offset, offset + content.length / 2);
      state = await send("PATCH", location, { "upload-offset": offset }, part);
    }
    return true;
  });
}

/** `add` resolves to false if the file was not acknowledged. */
function prepareFile({ user, group, random, ledger }, add) {
  const id = `file-number-${ledger.files.size}-`;
  const content = Buffer.alloc(random.chance(0.3) ? PIECE_BYTES + 100 : 100, id);
  const file = { group, user, content, attempts: 0 };
  ledger.files.set(id, file);
  return async (peer) => {
    // A retry at another site may find a different document under the name, or come after a removal.
    file.mayBeTwice ||= ++file.attempts > 1;
    if (await add(peer, id, content)) file.isAcknowledged = true;
  };
}

export async function removeFile({ peer, name, random, ledger }) {
  const { id } = random.pick(await peer.files(name, { deleted: true })) ?? {};
  if (id === undefined) return undefined;
  const file = ledger.files.get(id);
  file.mayBeGone = true;
  return async (at) => {
    if (await at.removeFile(name, id, { deleted: true })) file.isRemoved = true;
  };
}

/** The ids that no disk may contain. */
export function erasedFiles(ledger) {
  const isErased = ({ isErased, mayBeTwice, group }) => isErased && !mayBeTwice && !ledger.forked.has(group);
  return [...ledger.files].flatMap(([id, file]) => (isErased(file) ? id : []));
}

export async function wrongFiles(sites, ledger, names) {
  const [view, ...others] = await Promise.all(sites.all.map(({ peer }) => readFiles(peer, ledger, names)));
  const violations = others.some((other) => JSON.stringify(other) !== JSON.stringify(view))
    ? ["disagreement: the sites show different files"]
    : [];
  for (const [id, file] of ledger.files) {
    const shown = view.filter((one) => one.id === id);
    const mayBeGone = !file.isAcknowledged || file.mayBeGone || ledger.erased.has(file.group);
    if (shown.length === 0 && !mayBeGone) violations.push(`file lost: ${id}`);
    for (const { name, by, isIntact } of shown) {
      if (file.isRemoved && !file.mayBeTwice) violations.push(`file back: ${id} was removed, but ${name} has it`);
      if (by !== file.user || !(isIntact || file.mayBeGone)) violations.push(`file changed: ${id} of ${name}`);
    }
    if (shown.length > 1 && !file.mayBeTwice && !ledger.forked.has(file.group))
      violations.push(`file doubled: ${id} is in ${shown.map(({ name }) => name).join(" and ")}`);
  }
  return violations;
}

async function readFiles(peer, ledger, names) {
  const shown = [];
  for (const name of names) {
    for (const { id, by, complete } of await peer.files(name, { deleted: true })) {
      const content = complete && (await buffer(await peer.readFile(name, id, { deleted: true })));
      shown.push({ name, id, by, isIntact: complete && content.equals(ledger.files.get(id).content) });
    }
  }
  return shown;
}
