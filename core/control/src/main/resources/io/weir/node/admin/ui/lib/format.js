// Numbers and times for people. Times are in the browser's zone.
const numbers = (options) => new Intl.NumberFormat('en', options).format;
const short = numbers({ maximumSignificantDigits: 3 });
const tenths = numbers({ style: 'percent', maximumFractionDigits: 1 });
const MAX_NAME = 48;

export const NONE = '–';
export const count = numbers({ maximumFractionDigits: 0 });
export const compact = numbers({ notation: 'compact', maximumSignificantDigits: 3 });
export const percent = (value) => (value > 0 && value < 0.0005 ? '<0.1%' : tenths(value));
export const rate = (value) => (value >= 0.1 && value < 100 ? value.toFixed(1) : compact(value));
export const finePercent = numbers({ style: 'percent', maximumSignificantDigits: 3 });
export const signedPercent = numbers({ style: 'percent', signDisplay: 'exceptZero' });
export const share = (part, whole) => (whole ? percent(part / whole) : NONE);
export const plural = (number, noun) => `${count(number)} ${noun}${number === 1 ? '' : 's'}`;
export const capital = (text) => text.charAt(0).toUpperCase() + text.slice(1);

/** Generated names can have 1,000 characters, and differ at both ends. */
export const shortenTo = (name, max) => (name.length > max ? `${name.slice(0, max - 23)}…${name.slice(-22)}` : name);
export const shorten = (name) => shortenTo(name, MAX_NAME);
export const shortenWords = (text) => text.replace(/\S+/g, shorten);

export function duration(value) {
  const minutes = Math.floor(value / 60e3);
  if (minutes < 60) return minutes ? `${minutes} min` : `${Math.floor(value / 1000)} s`;
  return minutes < 1440 ? `${Math.floor(minutes / 60)} h ${minutes % 60} min` : `${Math.floor(minutes / 1440)} d ${Math.floor(minutes / 60) % 24} h`;
}

export function millis(value) {
  if (value < 0) return NONE;
  return value < 1000 ? `${short(value)} ms` : `${short(value / 1000)} s`;
}

export function bytes(value) {
  const power = Math.min(5, Math.floor(Math.log10(value || 1) / 3));
  return `${short(value / 1000 ** power)} ${['B', 'kB', 'MB', 'GB', 'TB', 'PB'][power]}`;
}

export const day = (value, timeZone) => new Date(value).toLocaleDateString('en', { month: 'short', day: 'numeric', timeZone });
export const clock = (value, timeStyle = 'short') => new Date(value).toLocaleTimeString('en-GB', { timeStyle });

/** With the day unless it is today, and the year unless it is this one. */
export function time(value, timeStyle) {
  const [then, now] = [new Date(value), new Date()];
  const year = then.getFullYear() === now.getFullYear() ? '' : ` ${then.getFullYear()}`;
  return (then.toDateString() === now.toDateString() ? '' : `${day(then)}${year}, `) + clock(then, timeStyle);
}
