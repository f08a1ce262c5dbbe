// See `lazy.cjs`.
"use strict";
const lazy = require("./lazy.cjs");

exports.connect = lazy("index", "connect");
