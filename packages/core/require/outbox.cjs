// See `lazy.cjs`.
"use strict";
const lazy = require("./lazy.cjs");

exports.outbox = lazy("outbox", "outbox");
