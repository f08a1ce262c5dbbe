/** The owner of a cluster, for tests: signs what is said of peers. */
import { generateKeyPairSync } from "node:crypto";
import type { KeyObject } from "node:crypto";
import type { ClusterId, PeerId } from "@yarrow/protocol";
import { clusterIdOf } from "@yarrow/replica";
import { MemberList } from "../../src/members/member-list.ts";
import { writeMemberFile } from "../../src/members/member-file.ts";
import { publicBytes } from "../../src/members/public-key.ts";
import { signStatement } from "../../src/members/statement.ts";
import type { Standing } from "../../src/members/statement.ts";

export class TestOwner {
  readonly key: KeyObject = generateKeyPairSync("ed25519").privateKey;
  readonly publicKey = publicBytes(this.key);
  readonly cluster: ClusterId = clusterIdOf("test");

  say(publicKey: Uint8Array, standing: Standing, at = 1): Uint8Array {
    const peerId = Buffer.from(publicKey.subarray(0, 16)).toString("hex") as PeerId;
    return signStatement(this.key, { cluster: this.cluster, peerId, publicKey, standing, at });
  }

  list(...statements: readonly Uint8Array[]): MemberList {
    const list = new MemberList({ cluster: this.cluster, owner: this.publicKey });
    for (const bytes of statements) list.take(bytes);
    return list;
  }

  /** Leaves in a data folder what its peer has heard. */
  tell(folder: string, ...statements: readonly Uint8Array[]): void {
    writeMemberFile(folder, {
      list: this.list(...statements),
      used: new Map(),
      application: undefined,
      signInKeys: [],
      hasRules: false,
    });
  }
}
