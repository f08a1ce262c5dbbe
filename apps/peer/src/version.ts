/** Version of Yarrow. */
export const VERSION = "0.15.0";
