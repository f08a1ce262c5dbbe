/** Version of Yarrow. */
export const VERSION = "0.16.0";
