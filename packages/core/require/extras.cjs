// See `lazy.cjs`.
"use strict";
const lazy = require("./lazy.cjs");

exports.conflicts = lazy("extras", "conflicts");
exports.createFetch = lazy("extras", "createFetch");
// This module does not use Yjs.
Object.defineProperty(exports, "HttpSocket", {
  enumerable: true,
  get: () => require("../dist/client/net/http-socket.js").HttpSocket,
});
