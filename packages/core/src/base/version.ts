/** Version of Yarrow. */
export const VERSION = "0.12.0";
