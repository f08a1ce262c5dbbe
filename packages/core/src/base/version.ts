/** Version of Yarrow. */
export const VERSION = "0.14.0";
