/**
 * Request cancellation in the desktop app. Electron never aborts `request.signal` in a protocol handler, so the renderer
 * labels each request and reports cancellations separately.
 */
export const requestIdHeader = 'vivim-request'
/** Handled by the main process. The header names the request to cancel. */
export const cancelPath = '/api/cancel'
