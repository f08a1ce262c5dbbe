/**
 * Hosts in Linux network namespaces, for benchmarks and tests with real packets. No route leads out of them. It needs
 * root, iproute2 and, for NAT and for counting connections, nftables.
 */
import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";

const ETHERNET_HEADER_BYTES = 14;
/** The queue of a shaped cable. Further packets are dropped, as in a modem. */
const QUEUE_BYTES = 16_000;

export class Host {
  readonly namespace = `yarrow-${randomUUID().slice(0, 8)}`;

  /** Returns the words that run a command on this host. The command keeps the id of the process that was spawned. */
  command(words: readonly string[]): [string, ...string[]] {
    return ["nsenter", `--net=/run/netns/${this.namespace}`, ...words];
  }

  /** Runs a shell script on this host, and returns its output. */
  run(script: string): string {
    const [program, ...words] = this.command(["sh", "-ec", script]);
    return execFileSync(program, words, { encoding: "utf8" });
  }

  /** Returns a function that counts the TCP connections which have been opened over a cable since, from either end. */
  countConnections({ device }: Cable): () => number {
    // Of the two packets with SYN that open a connection, each end receives one.
    this.run(`
      nft add table ip ${device}
      nft 'add chain ip ${device} in { type filter hook input priority 0; }'
      nft add rule ip ${device} in iifname ${device} tcp flags syn counter`);
    return () => Number(/counter packets (\d+)/.exec(this.run(`nft list table ip ${device}`))![1]);
  }
}

export interface Cable {
  /** The interface's name on both hosts. */
  readonly device: string;
  /** The IP bytes so far, in both directions together. */
  bytes(): number;
  /** Limits each direction to this many kilobits per second. At 0, every packet is dropped without notice. */
  shape(kbit: number): void;
}

/** A namespace would outlive a run that is interrupted. */
const open = new Set<Network>();
process.on("exit", () => open.forEach((network) => network.close()));

export class Network {
  readonly #hosts: Host[] = [];
  #cables = 0;

  host(): Host {
    const host = new Host();
    execFileSync("ip", ["netns", "add", host.namespace]);
    this.#hosts.push(host);
    open.add(this);
    // Router solicitations would count as traffic.
    host.run("ip link set lo up; f=/proc/sys/net/ipv6/conf/default/disable_ipv6; [ ! -e $f ] || echo 1 >$f");
    return host;
  }

  /** Joins two hosts, whose addresses must be in one /24 network. Like a modem, the cable carries no ARP. */
  cable(a: Host, addressA: string, b: Host, addressB: string): Cable {
    const device = `cable${++this.#cables}`;
    const both = (script: string): void => [a, b].forEach((host) => host.run(script));
    a.run(`ip link add ${device} type veth peer name ${device} netns ${b.namespace}`);
    // Without ARP, a host sends to its own hardware address. Without offloading, each packet has its own headers.
    both(`ip link set ${device} address 02:00:00:00:00:01 arp off gso_max_segs 1 up`);
    a.run(`ip address add ${addressA}/24 dev ${device}`);
    b.run(`ip address add ${addressB}/24 dev ${device}`);
    return {
      device,
      bytes: () => countBytes(a, device),
      shape: (kbit) => {
        const queue = kbit === 0 ? "pfifo limit 0" : `tbf rate ${kbit * 1_000}bit burst 1600 limit ${QUEUE_BYTES}`;
        both(`tc qdisc replace dev ${device} root ${queue}`);
      },
    };
  }

  /**
   * Creates a host at 192.168.1.2 behind a router of its own. It reaches every address of `outside`, and cannot be
   * reached itself. The router has the address 198.18.`number`.2, and `outside` gets 198.18.`number`.1.
   */
  behindNat(outside: Host, number: number): { readonly host: Host; readonly uplink: Cable } {
    const [router, host] = [this.host(), this.host()];
    const uplink = this.cable(outside, `198.18.${number}.1`, router, `198.18.${number}.2`);
    this.cable(router, "192.168.1.1", host, "192.168.1.2");
    host.run("ip route add default via 192.168.1.1");
    router.run(`
      ip route add default via 198.18.${number}.1
      echo 1 >/proc/sys/net/ipv4/ip_forward
      nft add table ip nat
      nft 'add chain ip nat out { type nat hook postrouting priority 100; }'
      nft add rule ip nat out oifname ${uplink.device} snat to 198.18.${number}.2`);
    return { host, uplink };
  }

  /** Deletes the hosts. The caller ends the processes that it started on them. */
  close(): void {
    open.delete(this);
    for (const { namespace } of this.#hosts.splice(0)) execFileSync("ip", ["netns", "delete", namespace]);
  }
}

function countBytes(host: Host, device: string): number {
  type Counters = Record<"rx" | "tx", { readonly bytes: number; readonly packets: number }>;
  const [{ stats64 }] = JSON.parse(host.run(`ip -json -stats link show ${device}`)) as [{ stats64: Counters }];
  const { rx, tx } = stats64;
  return rx.bytes + tx.bytes - ETHERNET_HEADER_BYTES * (rx.packets + tx.packets);
}
