// Shrinks a photograph and sends it. It retries after a lost connection, and the server ignores repeats.

const LONGEST_SIDE = 1600;
const RETRY_AFTER = 3000;
const TIMEOUT = 180_000;
const TEMPORARY = new Set([408, 429, 502, 503, 504]);

// Returns the server's answer, whose message is empty once the photograph is stored.
export async function sendPhoto(url, file, onWaiting) {
  const body = await buildFormData(file);
  const headers = { Accept: "application/json", "X-CSRFToken": document.querySelector('meta[name="csrf-token"]').content };
  const response = await persist(url, onWaiting, { method: "POST", body, headers });
  if (![200, 422].includes(response.status)) throw new Error(`The server answered ${response.status}.`);
  return JSON.parse(response.text);
}

export async function persist(url, onWaiting, options = {}) {
  for (;;) {
    const response = await fetch(url, { ...options, redirect: "manual", signal: AbortSignal.timeout(TIMEOUT) }).catch(() => null);
    const text = await response?.text().catch(() => undefined);
    if (text !== undefined && !TEMPORARY.has(response.status)) return { status: response.status, text };
    onWaiting();
    await new Promise((resolve) => setTimeout(resolve, RETRY_AFTER));
  }
}

// A file that the browser cannot decode is sent as it is, so that the server can name the cause.
async function buildFormData(file) {
  const bytes = await file.arrayBuffer();
  const shrunk = await shrink(file).catch(() => null);
  const body = new FormData();
  body.append("photos", shrunk ?? new Blob([bytes]), file.name);
  if (shrunk) body.append("exif", new Blob([exifOf(bytes)]));
  return body;
}

async function shrink(file) {
  const image = await createImageBitmap(file); // upright
  const scale = Math.min(1, LONGEST_SIDE / Math.max(image.width, image.height));
  const canvas = new OffscreenCanvas(Math.round(image.width * scale), Math.round(image.height * scale));
  const context = Object.assign(canvas.getContext("2d"), { fillStyle: "white", imageSmoothingQuality: "high" });
  context.fillRect(0, 0, canvas.width, canvas.height);
  context.drawImage(image, 0, 0, canvas.width, canvas.height);
  image.close();
  return canvas.convertToBlob({ type: "image/jpeg", quality: 0.8 });
}

// Returns the segment of a JPEG file that says where and when it was taken.
function exifOf(bytes) {
  const view = new DataView(bytes);
  for (let offset = 2; offset + 8 <= view.byteLength && view.getUint8(offset) === 0xff; ) {
    const end = offset + 2 + view.getUint16(offset + 2);
    if (view.getUint16(offset) === 0xffe1 && view.getUint32(offset + 4) === 0x45786966) return bytes.slice(offset + 4, end);
    offset = end;
  }
  return "";
}
