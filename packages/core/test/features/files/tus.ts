/** The headers of a request that sends a part of a resumable upload. Its other requests accept them too. */
export const TUS = { "tus-resumable": "1.0.0", "content-type": "application/offset+octet-stream" };
