/** The identity of elements, which the replica defines because reverts need it too. */
export {
  ID_FIELDS,
  NO_IDENTITY,
  aliasOf,
  identitiesOf,
  identityOf,
  isKeyValue,
  isPlainObject,
} from "@yarrow/replica/content";
