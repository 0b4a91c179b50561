// Finds the bytes of pasted pictures. Word's HTML only names temporary files, but its RTF holds the same pictures in order.

const NOT_IN_HTML = /^(nonshppict|shprslt|listpicture|header[lrf]?|footer[lrf]?)$/;

/** Return the pictures of an RTF text as hex digits, with null for one that is neither PNG nor JPEG. */
function rtfPictures(rtf) {
  const [pictures, groups] = [[], [{}]];
  for (const [token, word] of rtf.matchAll(/\\([a-z]+)-?\d* ?|\\[^]|[{}]|[^\\{}]+/gi)) {
    const group = groups.at(-1) ?? {};
    if (token === "{") groups.push({ isSkipped: group.isSkipped });
    else if (token === "}") groups.pop();
    else if (NOT_IN_HTML.test(word)) group.isSkipped = true;
    else if (word === "pict" && !group.isSkipped) pictures.push(Object.assign(group, { hex: "" }));
    else if (word === "pngblip" || word === "jpegblip") group.isBitmap = true;
    else if ("hex" in group && token[0] !== "\\") group.hex += token.replace(/\s/g, "");
  }
  return pictures.map(({ isBitmap, hex }) => (isBitmap ? hex : null));
}

const blobOf = (length, byteAt) => new Blob([new Uint8Array(length).map((_, index) => byteAt(index))]);
const fromHex = (hex) => hex && blobOf(hex.length >> 1, (index) => parseInt(hex.slice(2 * index, 2 * index + 2), 16));

function fromDataUrl(url) {
  try {
    const bytes = atob(decodeURIComponent(url.slice(url.indexOf(",") + 1)));
    return bytes && blobOf(bytes.length, (index) => bytes.charCodeAt(index));
  } catch {
    return null; // not base64
  }
}

/** Return the file of each <img> that has one. Pictures on other websites are not downloaded. */
export function pictureFiles(body, transfer) {
  const images = [...body.querySelectorAll("img")].filter((image) => !image.closest('[data-css*="Ignore"]'));
  const url = (image) => image.getAttribute("src") ?? "";
  const files = new Map(images.filter((image) => url(image).startsWith("data:")).map((image) => [image, fromDataUrl(url(image))]));
  if (files.size === images.length) return files;
  const pictures = rtfPictures(transfer?.getData("text/rtf") ?? "");
  // A drawn shape has an <img> but no RTF picture. If the counts still differ, a picture could get the wrong caption.
  const shapeOf = (image) => image.getAttribute("v:shapes");
  const comments = body.ownerDocument.createNodeIterator(body, NodeFilter.SHOW_COMMENT);
  const drawn = new Set();
  for (let comment; (comment = comments.nextNode()); ) if (!comment.data.includes("<v:imagedata")) for (const [, id] of comment.data.matchAll(/\sid="([^"]+)"/g)) drawn.add(id);
  const matched = [images.filter((image) => !drawn.has(shapeOf(image)?.split(" ")[0])), images].find((list) => list.length === pictures.length);
  matched?.forEach((image, index) => files.has(image) || files.set(image, fromHex(pictures[index])));
  if (images.length === 1 && !files.get(images[0]) && !body.textContent.trim()) files.set(images[0], transfer?.files[0]);
  return files;
}
