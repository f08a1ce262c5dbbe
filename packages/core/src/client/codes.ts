/** Message types and status codes. A bundler inlines imported constants, which keeps the client within its size limit. */

// The messages of y-websocket

export const MESSAGE_SYNC = 0;
export const SYNC_STEP_1 = 0;
export const MESSAGE_AUTH = 2;
export const AUTH_DENIED = 0;
export const MESSAGE_QUERY_AWARENESS = 3;

// WebSocket close codes and HTTP statuses

export const CLOSE_WRONG_SPACE = 4421;
export const CLOSE_TOKEN_EXPIRED = 4501;
export const STATUS_MISDIRECTED = 421;
