/** Usage: node main.ts GUEST-FOLDER. Boots the guest, loads the image and runs the scenario. `run.sh` starts it. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { Cluster } from "../test/cluster.ts";
import { buildImage, makeLargeFolder } from "../test/image.ts";
import { Guest } from "./guest.ts";
import { Scenario } from "./scenario.ts";

const [built] = process.argv.slice(2);
if (built === undefined) throw new Error("usage: node main.ts GUEST-FOLDER");

const folder = makeLargeFolder();
const archive = join(folder, "yarrow.tar");
console.log(`Building the image and booting the node. The logs are in ${folder}.`);
const cluster = await Cluster.start(folder);
try {
  const guest = new Guest(cluster);
  await Promise.all([buildImage({ archive, name: "localhost/yarrow:test" }), guest.boot(built)]);
  console.log("Loading the image.");
  await guest.loadImage(archive);
  await new Scenario(cluster, guest, await cluster.startTraefik(), "notes").run();
  console.log("All steps passed.");
} finally {
  await cluster.network.stop();
  for (const path of [archive, join(folder, "etcd"), join(built, "disk.img")])
    rmSync(path, { recursive: true, force: true });
}
