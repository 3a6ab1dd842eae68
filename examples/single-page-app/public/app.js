fetch("/api/notes", { headers: { Accept: "application/json" } })
  .then(response => response.json())
  .then(notes => document.querySelector("main").textContent = `${location.pathname}: ${notes}`);
