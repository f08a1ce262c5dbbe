/** Peers on separate machines, behind NAT and behind a real HTTP proxy, in network namespaces. */
import { readFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { Network } from "@yarrow/bench/src/workloads/links/namespaces.ts";
import { followGuide } from "@yarrow/acceptance/manual/guide.ts";

function createNetwork(): Network {
  const network = new Network();
  onTestFinished(() => network.close());
  return network;
}

test("[OPS5] [NET9] the multi-master guide works on three machines, two of them behind NAT", async () => {
  const network = createNetwork();
  const rome = network.host();
  rome.run("ip address add 198.51.100.1/32 dev lo");
  const [oslo, desk] = [1, 2].map((number) => network.behindNat(rome, number).host);
  const guide = readFileSync(new URL("../../../../docs/guides/multi-master.md", import.meta.url), "utf8");
  expect(await followGuide(guide, { rome, oslo, desk })).toEqual([]);
});

test("[OPS5] the guide links two machines with an invitation, one of them behind NAT", async () => {
  const network = createNetwork();
  const rome = network.host();
  rome.run("ip address add 198.51.100.1/32 dev lo");
  const oslo = network.behindNat(rome, 1).host;
  const guide = readFileSync(new URL("../../../../docs/guides/link-two-machines.md", import.meta.url), "utf8");
  expect(await followGuide(guide, { rome, oslo })).toEqual([]);
});

test("[OPS5] the guide to a production cluster works as printed, on four machines", async () => {
  const network = createNetwork();
  const laptop = network.host();
  laptop.run("echo 1 >/proc/sys/net/ipv4/ip_forward");
  const [rome, oslo, bern] = [1, 2, 3].map((number) => {
    const host = network.host();
    network.cable(laptop, `198.18.${number}.1`, host, `198.18.${number}.2`);
    host.run(`ip address add 198.51.100.${number}/32 dev lo; ip route add default via 198.18.${number}.1`);
    laptop.run(`ip route add 198.51.100.${number} via 198.18.${number}.2`);
    return host;
  });
  const guide = readFileSync(new URL("../../../../docs/guides/production-cluster.md", import.meta.url), "utf8");
  expect(await followGuide(guide, { laptop, rome, oslo, bern })).toEqual([]);
});

const JOIN_THROUGH_PROXY = `
\`\`\`sh
# on gateway
printf '%s\\n' 'Listen 192.168.1.1' 'Port 3128' 'ConnectPort 4321' 'BasicAuth clinic right-secret' > proxy.conf
$ON_MACHINE tinyproxy -d -c proxy.conf > proxy.log 2>&1 &
# on office
yarrow key --file office.key
owner=$(yarrow key --file owner.key)
yarrow serve --data ./office --key office.key --owner "$owner" --listen 198.51.100.1:4321 > office.log 2>&1 &
yarrow wait --data ./office --timeout 2m
yarrow append rota "week 12" --data ./office
invitation=$(yarrow invite --data ./office --owner-key owner.key)
# on clinic
join() { exec yarrow serve --data ./clinic --join "$invitation" --link-proxy "http://clinic:$1@192.168.1.1:3128" "\${@:2}"; }
logged() { timeout 120 sh -c 'until grep -q "$0" clinic.log; do sleep 0.1; done' "$1"; }
join wrong-secret >> clinic.log 2>&1 & clinic=$!
logged 'PROXY_HTTP_40[17]'
kill $clinic; wait $clinic
join right-secret --peer ws://198.51.100.1:25 >> clinic.log 2>&1 &
yarrow wait --data ./clinic --equal --timeout 2m
logged PROXY_HTTP_403
yarrow show rota --data ./clinic --format text
yarrow link list --data ./clinic
yarrow status --data ./clinic --json > status.json
grep -q '"protection": *"peers"' status.json
grep -e -secret clinic.log status.json # exit code 1
\`\`\`

\`\`\`console
week 12
no link ws://198.51.100.1:25: cannot connect through the proxy http://192.168.1.1:3128: it refused a tunnel to 198.51.100.1:25 with HTTP 403
\`\`\`
`;

test("[NET5] a site whose only way out is tinyproxy joins a cluster, and reports the proxy's refusals", async () => {
  const network = createNetwork();
  const [office, gateway, clinic] = [network.host(), network.host(), network.host()];
  network.cable(office, "198.51.100.1", gateway, "198.51.100.2");
  network.cable(gateway, "192.168.1.1", clinic, "192.168.1.2");
  expect(await followGuide(JOIN_THROUGH_PROXY, { office, gateway, clinic })).toEqual([]);
});
