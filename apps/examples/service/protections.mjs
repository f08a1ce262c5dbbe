/** The login and the rules that the instances and the lasting writer share. */

/** This service reads and writes through the peer's methods, so it admits no client directly. */
export const authorize = () => undefined;

export const validate = {
  "orders/": ({ after }) => (after?.data?.total < 0 ? "a total cannot be negative" : undefined),
};
