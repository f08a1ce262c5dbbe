/** The status of a peer, as `GET /status` returns it. */
import type { StatusReport } from "@yarrow/core/command";

export type Status = StatusReport;
export type Link = Status["links"][number];
export type Health = NonNullable<Link["health"]>;
export type Archive = NonNullable<Status["archive"]>;
export type Space = NonNullable<Status["spaces"]>[number];

export type Tone = "good" | "warning" | "bad";
