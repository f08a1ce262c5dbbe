// The client's entry point for `require`. Its documents must come from the copy of Yjs that the program uses, and Yjs
// has one for `require` and one for `import`. The choice waits for the first call, because the program may require Yjs
// after this module.
"use strict";
let client;

exports.connect = function connect(options) {
  client ??= require(require.resolve("yjs") in require.cache ? "./dist/index.cjs" : "./dist/index.js");
  return client.connect(options);
};
