import { connect } from "@yarrow/client";
import { collection } from "@yarrow/client/collection";

const { url, token } = window.settings;
const pumps = collection(connect({ peers: [url], token, offline: "bench" }), "pumps/");
pumps.subscribe(({ records, loaded, connection }) => loaded && window.show(records, connection === "connected"));
