/** What a restore must have in common with its cluster. `space` is undefined on a peer without spaces. */
const replicaOf = (peer, space) => (space === undefined ? peer : peer.space(space));

export function rootOf(peer, space) {
  return replicaOf(peer, space).status().root;
}

/** The content, versions and conflicts of each living document, by name. */
export async function documentsOf(peer, space) {
  const replica = replicaOf(peer, space);
  const documents = {};
  for (const { name, fingerprint } of replica.documents()) {
    const versions = {};
    for (const { id } of await replica.versions(name)) versions[id] = (await replica.openVersion(name, id)).roots;
    documents[name] = { fingerprint, roots: (await replica.show(name)).roots, versions, conflicts: {} };
  }
  for (const { name, id, kind, path, value } of await replica.conflicts())
    (documents[name] ??= { conflicts: {} }).conflicts[id] = { kind, path, value };
  return documents;
}
