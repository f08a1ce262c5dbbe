// See `lazy.cjs`.
"use strict";
const lazy = require("./lazy.cjs");

exports.collection = lazy("collection", "collection");
exports.record = lazy("collection", "record");
