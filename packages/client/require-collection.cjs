// The entry point of collections for `require`. It chooses its copy of Yjs as `require-client.cjs` does.
"use strict";
let chosen;

exports.collection = function collection(client, prefix) {
  chosen ??= require(`./dist/collection.${require.resolve("yjs") in require.cache ? "cjs" : "js"}`);
  return chosen.collection(client, prefix);
};
