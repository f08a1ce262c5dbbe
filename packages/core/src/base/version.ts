/** Version of Yarrow. */
export const VERSION = "0.17.0";
