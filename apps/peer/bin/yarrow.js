#!/usr/bin/env node
// The launcher of the `yarrow` command. It checks the Node version before importing anything, because the store's
// native code would crash an older Node. The syntax is deliberately old, so that an older Node can print the message.
var found = process.versions.node;
if (parseInt(found, 10) >= 26) {
  // Assume failure until the command returns, because Node also exits when its event loop simply runs empty.
  process.exitCode = 1;
  (process.argv[2] === "serve" ? import("../dist/daemon.js") : import("../dist/main.js"))
    .then(function (main) {
      return main.runCommandLine(process.argv.slice(2));
    })
    .then(
      function (exitCode) {
        process.exitCode = exitCode;
      },
      function (error) {
        var missing = error && error.code === "ERR_MODULE_NOT_FOUND" && String(error.message).indexOf("dist") !== -1;
        process.stderr.write(
          missing
            ? "yarrow: the command is not built; run `npm run build` first\n"
            : "yarrow: unexpected error: " + ((error && error.stack) || error) + "\n",
        );
        process.exitCode = 1;
      },
    );
} else {
  process.stderr.write(
    "yarrow: YARROW_NODE_UNSUPPORTED needs Node 26 or newer, and this is Node " +
      found +
      "\n  hint: Install a current Node from https://nodejs.org.\n",
  );
  process.exitCode = 1;
}
