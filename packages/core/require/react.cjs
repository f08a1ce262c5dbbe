// See `lazy.cjs`.
"use strict";
const lazy = require("./lazy.cjs");

exports.useCollection = lazy("react", "useCollection");
exports.useConflicts = lazy("react", "useConflicts");
exports.useDocument = lazy("react", "useDocument");
exports.useFileUrl = lazy("react", "useFileUrl");
exports.useJson = lazy("react", "useJson");
exports.useOutbox = lazy("react", "useOutbox");
exports.usePresence = lazy("react", "usePresence");
exports.useRecord = lazy("react", "useRecord");
