/** Users' colours and avatars, and the row of users who have a note open. */
import type { ClientDocument } from "@yarrow/client";
import { useEffect, useState } from "react";
import type { ReactNode } from "react";

/** White text is readable on each of these. */
const COLORS = ["#0e7490", "#be185d", "#2563eb", "#c2410c", "#a21caf", "#a16207", "#0f766e", "#15803d", "#7c3aed"];
const AVATARS_MAX = 4;

/** A user has the same colour in every browser, for their cursor and for their text. */
export function colorOf(user: string): string {
  let hash = 0;
  for (const character of user) hash = (hash * 17 + character.codePointAt(0)!) % 65_521;
  return COLORS[hash % COLORS.length]!;
}

export function Avatar({ user }: { user: string }): ReactNode {
  return (
    <span className="avatar" role="img" aria-label={user} title={user} style={{ background: colorOf(user) }}>
      {[...user][0]?.toUpperCase()}
    </span>
  );
}

export function People({ note }: { note: ClientDocument }): ReactNode {
  const [users, setUsers] = useState<string[]>([]);
  useEffect(() => {
    const { awareness } = note.provider;
    const update = (): void => {
      // Other browsers can put anything into their awareness state.
      const names = [...awareness.getStates().values()].map((state) => (state["user"] as { name?: unknown })?.name);
      setUsers([...new Set(names.filter((name) => typeof name === "string"))]);
    };
    update();
    // The editor changes the awareness while React renders it, when no state may be set.
    const onChange = (): void => queueMicrotask(update);
    awareness.on("change", onChange);
    return () => awareness.off("change", onChange);
  }, [note]);
  return (
    <div className="people" role="group" aria-label="People in this note">
      {users.slice(0, AVATARS_MAX).map((user) => (
        <Avatar key={user} user={user} />
      ))}
      {users.length > AVATARS_MAX && <span className="avatar">+{users.length - AVATARS_MAX}</span>}
    </div>
  );
}
