/** Lets a test run a job of the backup thread in its own thread, where it can intercept the job's requests. */
import { Report } from "../../src/backup/progress.ts";

export const unheardReport = () => new Report(() => {}, new Int32Array(new SharedArrayBuffer(4)));
