# A workspace of its own, so that `npm run up` and `npm test` do not install Expo and React Native.
pmOnFail: ignore
# The layout that npm gives an application.
nodeLinker: hoisted
# The package has its binaries.
allowBuilds:
  "@signalapp/sqlcipher": false
