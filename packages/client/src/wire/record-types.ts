/** Public types that check the `where` and `sort` of one type of record. The client and the peer both export them. */

type Scalar = string | number | boolean | null;

/** Paths with more keys than this are checked only so far, because a type may contain itself. */
type KeysCheckedMax = 5;

/** The value of a field whose type says nothing. */
type Unchecked = Scalar | readonly Scalar[];

type Escaped<Key extends string> = Key extends `${infer Head}.${infer Tail}` ? `${Head}\\.${Escaped<Tail>}` : Key;

/** A union of `[path, type]` for each field below `Path`. A path never leads into an array, and `object` may have any. */
type Fields<Value, Path extends string, Depth extends readonly unknown[]> = unknown extends Value
  ? [`${Path}${string}`, Unchecked]
  : Value extends Scalar | undefined | readonly unknown[]
    ? never
    : Depth["length"] extends KeysCheckedMax
      ? [`${Path}${string}`, Unchecked]
      : [keyof Value] extends [never]
        ? [`${Path}${string}`, Unchecked]
        : {
            [Key in keyof Value & (string | number)]:
              | [`${Path}${Escaped<`${Key}`>}`, unknown extends Value[Key] ? Unchecked : Value[Key]]
              | Fields<Value[Key], `${Path}${Escaped<`${Key}`>}.`, [...Depth, Key]>;
          }[keyof Value & (string | number)];

type Elements<Field> = Field extends readonly (infer Element)[]
  ? unknown extends Element
    ? Scalar
    : Extract<Element, Scalar>
  : never;

/** A bound need not be a value that the field can have. */
type Bound<Field> = Field extends string ? string : Field extends number ? number : never;

type Condition<Field> =
  | Extract<Field, Scalar>
  | {
      readonly $eq?: Extract<Field, Scalar>;
      readonly $ne?: Extract<Field, Scalar>;
      readonly $gt?: Bound<Field>;
      readonly $gte?: Bound<Field>;
      readonly $lt?: Bound<Field>;
      readonly $lte?: Bound<Field>;
      readonly $in?: readonly (Extract<Field, Scalar> | Elements<Field>)[];
      readonly $all?: readonly Elements<Field>[];
      readonly $exists?: boolean;
    };

/** The types of the fields that a path can name. Paths overlap where keys are free, as in a `Record<string, …>`. */
type FieldAt<All, Path> = All extends [infer Other, infer Field]
  ? Path extends Other
    ? Field
    : Other extends Path
      ? Field
      : never
  : never;

/** A path with a free key becomes an index signature. If that were optional, it would allow `undefined`. */
type HasFreeKey<Path extends string> = Partial<Record<Path, unknown>> extends Record<Path, unknown> ? true : false;

type Conditions<All extends [string, unknown]> = {
  readonly [Path in All[0] as HasFreeKey<Path> extends true ? never : Path]?: Condition<FieldAt<All, Path>>;
} & {
  readonly [Path in All[0] as HasFreeKey<Path> extends true ? Path : never]: Condition<FieldAt<All, Path>>;
};

/** A `where` for records of the type `Value`, such as `{ "buyer.town": "Rome" }`. */
export type RecordWhere<Value> = Conditions<Fields<Value, "", []>>;

/** A `sort` for records of the type `Value`, such as `"-total"`. */
export type RecordSort<Value> = `${"" | "-"}${Fields<Value, "", []>[0]}`;
