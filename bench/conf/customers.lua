-- For wrk: each request has the key of one of the consumers, chosen at random. The arguments are the seed and their number.
local start, count

function init(args)
  math.randomseed(tonumber(args[1]))
  count = tonumber(args[2])
  start = "GET " .. wrk.path .. " HTTP/1.1\r\nHost: bench\r\nX-API-Key: key-"
end

function request()
  return start .. math.random(count) .. "\r\n\r\n"
end
