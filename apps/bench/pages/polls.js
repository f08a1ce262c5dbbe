import { connect } from "@yarrow/client";
import { collection } from "@yarrow/client/collection";

/** When each record was first shown, by name. */
globalThis.arrivals = {};

globalThis.openLists = async ({ url, token, prefixes }) => {
  const client = connect({ peers: [url], token });
  const open = (prefix) =>
    new Promise((resolve, reject) => {
      collection(client, prefix).subscribe(({ records, loaded, error }) => {
        for (const { name } of records) globalThis.arrivals[name] ??= Date.now();
        if (error) reject(error);
        else if (loaded) resolve();
      });
    });
  await Promise.all(prefixes.map(open));
};
