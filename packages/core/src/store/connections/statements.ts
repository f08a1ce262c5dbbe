/** Prepares each statement of a database once. */
import type Database from "better-sqlite3";

const statements = new WeakMap<Database.Database, Map<string, Database.Statement>>();
/** The statements that have compiled against the schema that this thread saw last. */
let checked = { schema: "", statements: new Set<string>() };

/** A reader makes a new `Connection` for each snapshot, so the statements belong to the database. All SQL is constant. */
export function prepare<Row>(database: Database.Database, sql: string): Database.Statement<unknown[], Row> {
  const prepared = statements.getOrInsertComputed(database, () => new Map());
  return prepared.getOrInsertComputed(sql, () => {
    const statement = database.prepare(withOpaqueParameters(sql));
    return statement.reader ? statement.raw(true) : statement;
  }) as Database.Statement<unknown[], Row>;
}

/**
 * Returns a function that throws if a statement does not fit the database's schema. It prepares only those that have not
 * compiled against an equal schema, because most spaces never use most statements, and each takes kilobytes.
 */
export function schemaCheckOf(database: Database.Database): (sql: string) => void {
  const schema = JSON.stringify(database.prepare("SELECT sql FROM sqlite_schema ORDER BY name").pluck().all());
  if (schema !== checked.schema) checked = { schema, statements: new Set() };
  const fitting = checked.statements;
  return (sql) => {
    if (fitting.has(sql)) return;
    prepare(database, sql);
    fitting.add(sql);
  };
}

/**
 * SQLite compiles a statement again for every call if its planner has looked at a parameter, as in `LIMIT ?` and often
 * in `column = ?`. That costs several times as much as a short query. A unary plus hides the value from the planner, and
 * changes neither the value nor the use of indexes. The SQL must have no question mark in a string.
 */
function withOpaqueParameters(sql: string): string {
  return sql.replaceAll("?", "+?");
}
