// The entry point of the React hooks for `require`. It chooses its copy of Yjs as `require-client.cjs` does.
"use strict";
let chosen;
const hooks = () => (chosen ??= require(`./dist/react.${require.resolve("yjs") in require.cache ? "cjs" : "js"}`));

exports.useCollection = (client, prefix) => hooks().useCollection(client, prefix);
exports.useDocument = (client, name) => hooks().useDocument(client, name);
