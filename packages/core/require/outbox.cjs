// See `lazy.cjs`.
"use strict";
const lazy = require("./lazy.cjs");

exports.forget = lazy("outbox", "forget");
exports.outbox = lazy("outbox", "outbox");
