// See `lazy.cjs`.
"use strict";
const lazy = require("./lazy.cjs");

exports.useCollection = lazy("react", "useCollection");
exports.useDocument = lazy("react", "useDocument");
exports.useFileUrl = lazy("react", "useFileUrl");
exports.useJson = lazy("react", "useJson");
exports.useOutbox = lazy("react", "useOutbox");
exports.usePresence = lazy("react", "usePresence");
