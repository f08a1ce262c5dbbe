# A workspace of its own, so that `npm run up` and `npm test` do not install the site's tools.
pmOnFail: ignore
allowBuilds:
  esbuild: false
