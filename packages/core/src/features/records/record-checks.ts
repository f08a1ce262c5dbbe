/** The peer's own checks of a record's name and value, with which a command checks a whole file before it writes. */
export { checkValue, parseJson } from "@yarrow/content";
export { nameProblem } from "../../base/text/document-name.ts";
