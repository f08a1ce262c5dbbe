/** Version of Yarrow. */
export const VERSION = "0.13.0";
