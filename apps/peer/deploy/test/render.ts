/** Renders the chart with `helm template`. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { parse, parseAllDocuments } from "yaml";
import { CHART } from "./cluster.ts";

export async function render(values: object, release = "yarrow", chart = CHART) {
  const helm = promisify(execFile)("helm", ["template", release, chart, "--values=-"], { maxBuffer: 2 ** 26 });
  helm.child.stdin!.end(JSON.stringify(values));
  const objects = parseAllDocuments((await helm).stdout).map((document) => document.toJS());
  const all = (kind: string) => objects.filter((object) => object?.kind === kind);
  const one = (kind: string, name = release) => all(kind).find(({ metadata }) => metadata.name === name);
  const pod = (name = release) => one("StatefulSet", name).spec.template.spec;
  const env = (name = release) => Object.fromEntries(pod(name).containers[0].env.map((one) => [one.name, one.value]));
  const spaces = (name = release) => parse(one("ConfigMap", name).data["yarrow.yaml"]).spaces;
  return { all, one, pod, env, spaces };
}
