// The CommonJS entry point. It checks the Node version first, because an old Node would fail with a misleading error
// about requiring an ES module.
"use strict";
if (!process.features.require_module) {
  throw Object.assign(new Error("Yarrow needs Node 26 or newer, and this is Node " + process.versions.node), {
    code: "YARROW_NODE_UNSUPPORTED",
    hint: "Install a current Node from https://nodejs.org.",
  });
}
module.exports = require("./dist/index.js");
