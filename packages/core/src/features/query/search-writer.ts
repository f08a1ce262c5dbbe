/** Writes the tables that searches read, which `projection-schema.ts` describes. */
import type { DocumentId } from "@yarrow/replica";
import type Database from "better-sqlite3";
import { searchFieldsOf } from "./search-fields.ts";
import type { FieldSource, SearchFields } from "./search-fields.ts";
import { indexedText } from "./words.ts";

export interface SearchedText {
  readonly text: string;
  readonly attributes: string;
}

export class SearchWriter {
  readonly #addText: Database.Statement<[DocumentId, string]>;
  readonly #removeText: Database.Statement<[DocumentId]>;
  readonly #addKeys: Database.Statement<[DocumentId, string]>;
  readonly #removeKeys: Database.Statement<[DocumentId]>;
  readonly #readSource: Database.Statement<[DocumentId], FieldSource>;
  readonly #readFields: Database.Statement<[DocumentId], SearchFields>;
  readonly #writeFields: Database.Statement<[DocumentId, string, string, string]>;
  readonly #removeFields: Database.Statement<[DocumentId]>;

  constructor(database: Database.Database) {
    this.#addText = database.prepare("INSERT INTO search_index (rowid, terms) VALUES (?, ?)");
    this.#removeText = database.prepare("DELETE FROM search_index WHERE rowid = ?");
    this.#addKeys = database.prepare("INSERT INTO search_keys (rowid, terms) VALUES (?, ?)");
    this.#removeKeys = database.prepare("DELETE FROM search_keys WHERE rowid = ?");
    this.#readSource = database.prepare("SELECT name, kinds, body FROM documents WHERE id = ?");
    this.#readFields = database.prepare(
      "SELECT name_terms AS nameTerms, title_terms AS titleTerms, integers FROM search_fields WHERE id = ?",
    );
    this.#writeFields = database.prepare("INSERT OR REPLACE INTO search_fields VALUES (?, ?, ?, ?)");
    this.#removeFields = database.prepare("DELETE FROM search_fields WHERE id = ?");
  }

  /** Writes only what differs. Unless the document was removed, `documents` must have its new row. */
  update(id: DocumentId, before: SearchedText | undefined, after: SearchedText | undefined): void {
    if (before?.text !== after?.text || before?.attributes !== after?.attributes) {
      if (before !== undefined) this.#removeText.run(id);
      if (after !== undefined) this.#addText.run(id, indexedText(`${after.text}\n${after.attributes}`));
    }
    const fields = after && searchFieldsOf(this.#readSource.get(id)!, after.text);
    this.#updateFields(id, before && this.#readFields.get(id), fields);
  }

  #updateFields(id: DocumentId, before: SearchFields | undefined, after: SearchFields | undefined): void {
    const hasOtherKeys = before?.nameTerms !== after?.nameTerms || before?.integers !== after?.integers;
    if (hasOtherKeys && before !== undefined) this.#removeKeys.run(id);
    if (hasOtherKeys && after !== undefined) this.#addKeys.run(id, `${after.nameTerms} ${after.integers}`);
    if (after === undefined) this.#removeFields.run(id);
    else if (hasOtherKeys || before?.titleTerms !== after.titleTerms)
      this.#writeFields.run(id, after.nameTerms, after.titleTerms, after.integers);
  }
}
