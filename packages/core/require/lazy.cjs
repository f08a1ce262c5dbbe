// The client's entry points for `require`, in both published packages. The client must use the program's copy of Yjs,
// which has one for `require` and one for `import`. The choice waits for the first call, because the program may require
// Yjs after the client.
"use strict";
let extension;

module.exports = function lazy(entry, name) {
  return function (...args) {
    extension ??= require.resolve("yjs") in require.cache ? "cjs" : "js";
    return require(`../dist/client/${entry}.${extension}`)[name](...args);
  };
};
