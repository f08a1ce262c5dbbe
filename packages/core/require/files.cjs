// See `lazy.cjs`.
"use strict";
const lazy = require("./lazy.cjs");

exports.addFile = lazy("files", "addFile");
exports.fileUrl = lazy("files", "fileUrl");
exports.uploads = lazy("files", "uploads");
