/**
 * A forecast calls `authorize` shortly before a grant ends, to learn whether the same credential will renew it. A hook
 * shows that with a later `until`. Yarrow's own functions would not, because a cache or a grace period changes their
 * answer only at the end, so they look the forecast up here.
 *
 * A forecast never widens an answer, because another question about the same request may be running.
 */
import type { AskingRequest } from "../api/auth.ts";
import type { Grant, Refused } from "./authorize.ts";

export interface Forecast {
  /** The end of the present grant, in ms since 1970. */
  readonly until: number;
  /** Set by a function that will extend the grant at that time. */
  willExtend: boolean;
}

const FORECASTS = new WeakMap<AskingRequest, Forecast>();

export function forecastOf(request: AskingRequest): Forecast | undefined {
  return FORECASTS.get(request);
}

/** Whether the request's credential will not be good beyond `until`. False if `authorize` has made no decision. */
export async function endsAt(
  request: AskingRequest,
  until: number,
  ask: () => Promise<Grant | Refused>,
): Promise<boolean> {
  const forecast: Forecast = { until, willExtend: false };
  FORECASTS.set(request, forecast);
  const answer = await ask();
  FORECASTS.delete(request);
  return answer.granted ? answer.until <= until && !forecast.willExtend : answer.because !== "failed";
}
